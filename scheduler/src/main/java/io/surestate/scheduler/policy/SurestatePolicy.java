package io.surestate.scheduler.policy;

import io.surestate.api.v1.DeviceKind;
import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.DeviceClass;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The default policy: minimizes the loss of expected future value. A node's value is what tasks like the recent
 * arrivals could use of it, limited by its scarcest resource; the score is the task's value minus the node's loss.
 * A {@link StrandingCost} keeps a node's free CPU and devices in balance.
 * Devices of a model that many tasks require are left to them. Ties favour nodes and cores already in use.
 *
 * <p>Learns only from the tasks that arrive on its nodes: the prices of device shares ({@link SizePrices}) and the frequent task types. Before
 * the first arrival only the tie-breakers count. It never rejects a task that fits.
 */
final class SurestatePolicy implements Policy {
    private static final double MODEL_WEIGHT = 0.1;
    private static final double IDLE_DEVICE_WEIGHT = 0.001;
    private static final double IDLE_CPU_WEIGHT = 0.03 / 1000;
    /** Scores are rounded to this many steps per unit, so that closer ones are equal. */
    private static final double SCORE_STEPS = 1e6;
    /** A task type of this frequency gets most of its weight, and one of a tenth of it gets none. */
    private static final double FREQUENT = 0.004;
    /** The prior counts this many arrivals with other shapes. */
    private static final double UNSEEN = 100;
    /** The prior counts this many arrivals without a model constraint. */
    private static final double UNCONSTRAINED_PRIOR = 500;

    /** Task types below this weight are ignored. */
    private static final double WEIGHT_MIN = 0.01;
    /** Only this many of the most frequent task types are considered. */
    private static final int FREQUENT_TASKS_MAX = 256;

    private final Supplier<List<NodeRow>> nodes;
    private final SizePrices.Perturbations perturbations;
    private final ShapeFrequencies seen = new ShapeFrequencies();
    private SortedMap<String, Double> modelLoad = new TreeMap<>();
    private final DeviceValueTable nothing = new DeviceValueTable(List.of());
    private final double[] sums = new double[nothing.columns()];
    private final Map<DeviceKind, DeviceValueTable> worths = new EnumMap<>(DeviceKind.class);
    private final List<StrandingCost> strandingCosts = new ArrayList<>();
    private long trainingCount;

    /**
     * Creates a policy that has learned nothing yet.
     *
     * @param nodes gives those of its part of the cluster, which it only reads
     */
    SurestatePolicy(Supplier<List<NodeRow>> nodes, SizePrices.Perturbations perturbations) {
        this.nodes = nodes;
        this.perturbations = perturbations;
    }

    @Override
    public long trainingCount() {
        return trainingCount;
    }

    @Override
    public void observe(Shape shape) {
        if (seen.observe(shape)) {
            List<ShapeFrequencies.Part> parts = seen.trainingSet();
            learnDevices(parts);
            modelLoad = modelLoad(parts);
            trainingCount++;
        }
    }

    private void learnDevices(List<ShapeFrequencies.Part> parts) {
        worths.clear();
        strandingCosts.clear();
        for (ShapeFrequencies.Part part : parts) {
            for (DeviceRequirement request : part.shape().devices()) {
                DeviceKind kind = request.kind();
                if (!worths.containsKey(kind)) {
                    SizePrices prices = prices(kind, parts);
                    DeviceValueTable values = worth(kind, parts, prices);
                    worths.put(kind, values);
                    strandingCosts.add(new StrandingCost(kind, parts, prices, values, nodes.get()));
                }
            }
        }
    }

    private SizePrices prices(DeviceKind kind, List<ShapeFrequencies.Part> parts) {
        SortedMap<Integer, Double> shared = new TreeMap<>();
        for (ShapeFrequencies.Part part : parts) {
            for (DeviceRequirement request : part.shape().devices()) {
                if (request.kind() == kind && request.milli() < DeviceRequirement.WHOLE_MILLI) {
                    shared.merge(request.milli(), part.weight() * request.count(), Double::sum);
                }
            }
        }
        return new SizePrices(shared, perturbations);
    }

    /** Returns the value table for devices of that kind. */
    private DeviceValueTable worth(DeviceKind kind, List<ShapeFrequencies.Part> parts, SizePrices prices) {
        List<ShapeFrequencies.Part> single = parts.stream()
                .filter(part -> part.shape().deviceCount() == 1
                        && part.shape().devices().get(0).kind() == kind)
                .toList();
        List<DeviceValueTable.FrequentTask> frequentTasks = new ArrayList<>();
        for (ShapeFrequencies.Part part : single) {
            Shape shape = part.shape();
            int milli = (int) shape.deviceMilli();
            double weight = estimated(fittingFrequency(single, shape));
            if (weight > WEIGHT_MIN && frequentTasks.size() < FREQUENT_TASKS_MAX) {
                frequentTasks.add(new DeviceValueTable.FrequentTask(
                        shape.cpuMilli(), shape.memoryBytes(), milli, weight * prices.worth(milli)));
            }
        }
        return new DeviceValueTable(frequentTasks);
    }

    /**
     * Returns the fraction of arrivals that fill a gap of this shape as well as the shape itself does: they have the
     * same share, and no more CPU or memory.
     */
    private static double fittingFrequency(List<ShapeFrequencies.Part> single, Shape gap) {
        double sum = 0;
        for (ShapeFrequencies.Part part : single) {
            Shape shape = part.shape();
            if (shape.deviceMilli() == gap.deviceMilli()
                    && shape.cpuMilli() <= gap.cpuMilli()
                    && shape.memoryBytes() <= gap.memoryBytes()) {
                sum += part.weight();
            }
        }
        return sum;
    }

    /** Discounts the frequency of a shape with few observations. */
    private double estimated(double part) {
        double ratio = part * seen.total() / (seen.total() + UNSEEN) / FREQUENT;
        return 1 - Math.exp(-ratio * ratio);
    }

    /**
     * Returns the load of each model: the devices that tasks request by naming it, per device that exists, with all
     * demand scaled to fill the cluster exactly.
     */
    private SortedMap<String, Double> modelLoad(List<ShapeFrequencies.Part> parts) {
        SortedMap<String, Double> devicesByModel = new TreeMap<>();
        for (NodeRow row : nodes.get()) {
            for (int position = 0; position < row.deviceCount(); position++) {
                devicesByModel.merge(row.deviceClass(position).model(), 1.0, Double::sum);
            }
        }
        double devices = devicesByModel.values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
        double requested = 0;
        SortedMap<String, Double> load = new TreeMap<>();
        for (ShapeFrequencies.Part part : parts) {
            for (DeviceRequirement request : part.shape().devices()) {
                requested += part.weight() * request.totalMilli();
                for (String model : request.models()) {
                    load.merge(
                            model,
                            part.weight()
                                    * request.totalMilli()
                                    / request.models().size(),
                            Double::sum);
                }
            }
        }
        double scale = requested == 0 ? 0 : devices / requested * seen.total() / (seen.total() + UNCONSTRAINED_PRIOR);
        load.replaceAll((model, milli) -> milli * scale / devicesByModel.getOrDefault(model, 1.0));
        return load;
    }

    @Override
    public double score(Shape shape, NodeRow node, DeviceChoice choice) {
        long cpuLeft = node.cpuFreeMilli() - shape.cpuMilli();
        double idle = IDLE_DEVICE_WEIGHT * (node.devicesFreeMilli() - shape.deviceMilli()) + IDLE_CPU_WEIGHT * cpuLeft;
        double lost = node.deviceCount() == 0 ? 0 : lost(shape, node, choice);
        for (StrandingCost cost : strandingCosts) {
            lost += cost.of(shape, node, choice);
        }
        double gained = 0;
        for (int i = 0; i < choice.size(); i++) {
            DeviceClass type = node.deviceClass(choice.position(i));
            double load = modelLoad.isEmpty() ? 0 : modelLoad.getOrDefault(type.model(), 0.0);
            gained += choice.milli(i) * (1 - MODEL_WEIGHT * load);
        }
        return Math.rint((gained - lost - idle) * SCORE_STEPS) / SCORE_STEPS;
    }

    private double lost(Shape shape, NodeRow node, DeviceChoice choice) {
        Arrays.fill(sums, 0);
        for (int position = 0; position < node.deviceCount(); position++) {
            worthOf(node, position).add(sums, node.deviceFreeMilli(position));
        }
        double before = nothing.worth(sums, node.cpuFreeMilli(), node.memoryFreeBytes());
        for (int i = 0; i < choice.size(); i++) {
            int free = node.deviceFreeMilli(choice.position(i));
            worthOf(node, choice.position(i)).change(sums, free, free - choice.milli(i));
        }
        long cpuLeft = node.cpuFreeMilli() - shape.cpuMilli();
        return before - nothing.worth(sums, cpuLeft, node.memoryFreeBytes() - shape.memoryBytes());
    }

    private DeviceValueTable worthOf(NodeRow node, int position) {
        return worths.getOrDefault(node.deviceClass(position).kind(), nothing);
    }
}
