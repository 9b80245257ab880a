package io.surestate.scheduler.policy;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Prices device shares, in thousandths of a device, by what they cost when few devices cover all demand. The prices of
 * one program jump with small changes of demand, so they are averaged over several with perturbed demand. They are then
 * mixed with the plain size, which is what counts once the cluster is full and only gaps are filled. Immutable.
 */
final class SizePrices {
    private static final int WHOLE_MILLI = 1000;
    private static final int PROGRAMS = 20;
    private static final double PERTURBATIONS = 0.1;
    private static final double PRICE_PART = 0.6;
    /** Only this many of the most requested sizes get a price. */
    private static final int SIZES_MAX = 24;

    private final SortedMap<Integer, Double> worth = new TreeMap<>();

    /** Holds the factors of the demands. They are drawn once, so that no training changes the random numbers of another. */
    static final class Perturbations {
        private final double[][] factors = new double[PROGRAMS][SIZES_MAX];

        Perturbations(RandomGenerator random) {
            for (double[] ofProgram : factors) {
                Arrays.setAll(ofProgram, size -> 1 + PERTURBATIONS * (2 * random.nextDouble() - 1));
            }
        }
    }

    /** @param demand the number of requests for each share size from 1 to 999 */
    SizePrices(SortedMap<Integer, Double> demand, Perturbations perturbations) {
        int[] sizes = demand.entrySet().stream()
                .sorted((left, right) -> Double.compare(right.getValue(), left.getValue()))
                .limit(SIZES_MAX)
                .mapToInt(entry -> entry.getKey())
                .sorted()
                .toArray();
        if (sizes.length == 0) {
            return;
        }
        CuttingStock program = new CuttingStock(sizes);
        double[] sum = new double[sizes.length];
        for (int run = 0; run < PROGRAMS; run++) {
            double[] perturbed = new double[sizes.length];
            for (int i = 0; i < sizes.length; i++) {
                perturbed[i] = demand.getOrDefault(sizes[i], 0.0) * perturbations.factors[run][i];
            }
            double[] prices = program.prices(perturbed);
            for (int i = 0; i < sizes.length; i++) {
                sum[i] += prices[i];
            }
        }
        for (int i = 0; i < sizes.length; i++) {
            worth.put(sizes[i], PRICE_PART * WHOLE_MILLI * sum[i] / PROGRAMS + (1 - PRICE_PART) * sizes[i]);
        }
    }

    /**
     * Returns the value of a share in thousandths. A whole device is worth 1000, and a size without a price is worth
     * that size.
     */
    double worth(int milli) {
        return milli == WHOLE_MILLI ? WHOLE_MILLI : worth.getOrDefault(milli, (double) milli);
    }
}
