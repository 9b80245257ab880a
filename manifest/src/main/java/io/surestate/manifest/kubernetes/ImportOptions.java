package io.surestate.manifest.kubernetes;

import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Stands in for what a Kubernetes cluster would provide.
 *
 * @param imageDir holds an OCI layout for each repository; empty = the nodes pull the images
 * @param noImage run commands on the node, without their image
 * @param volumes paths on the nodes, by the name of a volume or of its claim, config map or secret
 * @param generateName completes a name's prefix
 */
public record ImportOptions(
        String imageDir, boolean noImage, Map<String, String> volumes, UnaryOperator<String> generateName) {}
