package io.surestate.bench.harness;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses integer arguments of benchmarks. */
public final class IntegerArgument {
    private IntegerArgument() {}

    /** 1 or more. */
    public static final class Positive implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            return parse(value, 1);
        }
    }

    /** 0 or more. */
    public static final class NotNegative implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            return parse(value, 0);
        }
    }

    private static int parse(String value, int least) {
        try {
            int number = Integer.parseInt(value);
            if (number >= least) {
                return number;
            }
        } catch (NumberFormatException noNumber) {
            // Reported like one that is too small.
        }
        throw new TypeConversionException("\"" + value + "\" (expected: a whole number, " + least + " or more)");
    }
}
