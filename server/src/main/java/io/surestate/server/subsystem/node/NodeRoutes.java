package io.surestate.server.subsystem.node;

import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodeResponse;
import io.surestate.api.v1.CordonNodesRequest;
import io.surestate.api.v1.FenceNodeResponse;
import io.surestate.api.v1.LabelNodeResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeResource;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.NodesPage;
import io.surestate.api.v1.TelemetryPage;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodeResponse;
import io.surestate.api.v1.UncordonNodesRequest;
import io.surestate.server.transport.rest.Representations;
import io.surestate.server.transport.rest.Route;
import java.util.List;

/** The HTTP routes of nodes. */
final class NodeRoutes {
    private NodeRoutes() {}

    static List<Route<?, ?>> all() {
        return List.of(
                new Route<>("GET /v1/nodes", NodesGrpc.getListNodesMethod(), "List nodes")
                        .bind("filter.states", "filter.name_prefix", "filter.budget", "filter.without_hardware")
                        .returns(NodesPage.getDescriptor(), Representations::nodes),
                new Route<>("GET /v1/nodes/{node}", NodesGrpc.getGetNodeMethod(), "Get a node")
                        .bind("node=name")
                        .returns(NodeResource.getDescriptor(), Representations::node),
                new Route<>(
                                "POST /v1/nodes/{node}:cordon",
                                NodesGrpc.getCordonNodeMethod(),
                                "Make a node unschedulable")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), CordonNodeResponse::getNode),
                new Route<>("POST /v1/nodes/{node}:uncordon", NodesGrpc.getUncordonNodeMethod(), "Undo a cordon")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), UncordonNodeResponse::getNode),
                new Route<>("POST /v1/nodes/{node}:drain", NodesGrpc.getCordonNodeMethod(), "Move jobs off a node")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), CordonNodeResponse::getNode)
                        .variant(
                                "DrainNode",
                                CordonNodeRequest.newBuilder().setDrain(true).build()),
                new Route<>("POST /v1/nodes/{node}:undrain", NodesGrpc.getUncordonNodeMethod(), "Undo a drain")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), UncordonNodeResponse::getNode)
                        .variant(
                                "UndrainNode",
                                UncordonNodeRequest.newBuilder().setDrain(true).build()),
                new Route<>(
                                "POST /v1/nodes:cordon",
                                NodesGrpc.getCordonNodesMethod(),
                                "Make several nodes or domains unschedulable")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>(
                                "POST /v1/nodes:uncordon",
                                NodesGrpc.getUncordonNodesMethod(),
                                "Undo the cordon of several nodes or domains")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>(
                                "POST /v1/nodes:drain",
                                NodesGrpc.getCordonNodesMethod(),
                                "Move jobs off several nodes or domains")
                        .takes(Route.Body.ARGUMENTS)
                        .variant(
                                "DrainNodes",
                                CordonNodesRequest.newBuilder().setDrain(true).build()),
                new Route<>(
                                "POST /v1/nodes:undrain",
                                NodesGrpc.getUncordonNodesMethod(),
                                "Undo the drain of several nodes or domains")
                        .takes(Route.Body.ARGUMENTS)
                        .variant(
                                "UndrainNodes",
                                UncordonNodesRequest.newBuilder().setDrain(true).build()),
                new Route<>("POST /v1/nodes/{node}:fence", NodesGrpc.getFenceNodeMethod(), "Declare a node powered off")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), FenceNodeResponse::getNode),
                new Route<>(
                                "POST /v1/nodes/{node}:label",
                                NodesGrpc.getLabelNodeMethod(),
                                "Change the labels of a node")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), LabelNodeResponse::getNode),
                new Route<>("GET /v1/node-totals", NodesGrpc.getGetNodeTotalsMethod(), "Sum up the ready nodes"),
                new Route<>("GET /v1/telemetry", NodesGrpc.getListTelemetryMethod(), "List node telemetry")
                        .bind("node=name", "brief")
                        .returns(TelemetryPage.getDescriptor(), Representations::telemetry));
    }
}
