package io.surestate.operator.kube;

import io.fabric8.kubernetes.client.KubernetesClient;

/**
 * What the Helm chart has set for this operator.
 *
 * @param namespace where the operator, its custom resources and their pods are
 * @param image the repository of the images of servers and agents
 * @param domain the DNS domain of the Kubernetes cluster
 */
public record Installation(KubernetesClient kubernetes, String namespace, String image, String domain) {}
