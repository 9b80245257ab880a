package io.surestate.manifest.dialect;

import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.Unit;
import io.surestate.manifest.Quantity;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts scalar tokens to protobuf field values. */
final class Scalars {
    private static final Pattern DECIMAL =
            Pattern.compile("[-+]?+([0-9]++(\\.[0-9]*+)?+|\\.[0-9]++)([eE][-+]?+[0-9]++)?+");

    private Scalars() {}

    static Object read(Tokens tokens, String path, FieldDescriptor field, Unit unit) {
        Optional<Number> unlimited = unlimited(field);
        if (unlimited.isPresent() && tokens.text().matches("(?i)infinite|unlimited")) {
            return unlimited.get();
        }
        if (unit != Unit.UNIT_UNSPECIFIED) {
            return amount(tokens, path, field, unit);
        }
        return switch (field.getJavaType()) {
            case STRING -> text(tokens, path);
            case INT -> (int) whole(tokens, path, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> whole(tokens, path, Long.MIN_VALUE, Long.MAX_VALUE);
            case BOOLEAN -> flag(tokens, path);
            case ENUM -> named(tokens, path, field);
            case DOUBLE -> fraction(tokens, path);
            case FLOAT, BYTE_STRING, MESSAGE ->
                throw new IllegalStateException(field.getFullName() + ": has no written form");
        };
    }

    /** As {@link #read}, but keeps numbers and booleans as their literal text. */
    static Object readMapValue(Tokens tokens, String path, FieldDescriptor field) {
        boolean literal =
                tokens.token() != JsonToken.VALUE_NULL && tokens.token().isScalarValue();
        return field.getJavaType() == JavaType.STRING && literal
                ? tokens.text()
                : read(tokens, path, field, Unit.UNIT_UNSPECIFIED);
    }

    private static String text(Tokens tokens, String path) {
        if (tokens.token() != JsonToken.VALUE_STRING) {
            boolean literal =
                    tokens.token() != JsonToken.VALUE_NULL && tokens.token().isScalarValue();
            throw tokens.at(path + ": " + shown(tokens) + " (expected: text"
                    + (literal ? ", in quotes: \"" + tokens.text() + "\"" : "") + ")");
        }
        return tokens.text();
    }

    private static Object amount(Tokens tokens, String path, FieldDescriptor field, Unit unit) {
        boolean written =
                tokens.token() == JsonToken.VALUE_STRING || tokens.token().isNumeric();
        try {
            // The text of another token is never an amount, so the parser's message says what is.
            String text = written ? tokens.text() : shown(tokens);
            long value = isMemoryRequest(field) ? Quantity.memoryBytes(path, text) : UnitText.parse(unit, path, text);
            if (field.getJavaType() == JavaType.INT) {
                return Math.toIntExact(value);
            }
            return value;
        } catch (ArithmeticException tooLarge) {
            throw tokens.at(Names.message(path, tokens.text(), "a smaller amount"));
        } catch (IllegalArgumentException refused) {
            throw tokens.at(String.valueOf(refused.getMessage()));
        }
    }

    private static long whole(Tokens tokens, String path, long min, long max) {
        String expected = "a whole number";
        Optional<Long> value = Quantity.wholeNumber(tokens.text());
        if (value.isPresent() || tokens.token() == JsonToken.VALUE_NUMBER_INT) {
            expected = "a whole number, " + min + " to " + max;

            if (value.isPresent() && value.get() >= min && value.get() <= max) {
                return value.get();
            }
        }
        throw tokens.at(path + ": " + shown(tokens) + " (expected: " + expected + ")");
    }

    private static double fraction(Tokens tokens, String path) {
        double value = DECIMAL.matcher(tokens.text()).matches() ? Double.parseDouble(tokens.text()) : Double.NaN;
        if (!Double.isFinite(value)) {
            throw tokens.at(path + ": " + shown(tokens) + " (expected: a number, such as 4 or 0.8)");
        }
        return value;
    }

    private static boolean isMemoryRequest(FieldDescriptor field) {
        return field.getContainingType().equals(Resources.getDescriptor())
                && field.getNumber() == Resources.MEMORY_BYTES_FIELD_NUMBER;
    }

    /** Says whether the field also takes the word {@code unlimited}. */
    static boolean isLimit(FieldDescriptor field) {
        return unlimited(field).isPresent();
    }

    /** The value that limits nothing, if the field is a limit. */
    private static Optional<Number> unlimited(FieldDescriptor field) {
        if (!field.getContainingType().equals(TenantLimits.getDescriptor())) {
            return isTimeLimit(field) ? Optional.of(0L) : Optional.empty();
        }
        return switch (field.getNumber()) {
            case TenantLimits.MAX_PENDING_JOBS_FIELD_NUMBER, TenantLimits.MAX_PENDING_TASKS_FIELD_NUMBER ->
                Optional.of(SchedulingLimits.PENDING_LIMIT_MAX);
            case TenantLimits.MAX_PRIORITY_FIELD_NUMBER -> Optional.of(JobLimits.PRIORITY_ABSOLUTE_MAX);
            case TenantLimits.DEFAULT_TIME_LIMIT_MILLIS_FIELD_NUMBER,
                    TenantLimits.MAX_TIME_LIMIT_MILLIS_FIELD_NUMBER,
                    TenantLimits.MAX_STOP_GRACE_MILLIS_FIELD_NUMBER,
                    TenantLimits.MAX_CHECKPOINT_GRACE_MILLIS_FIELD_NUMBER -> Optional.of(0L);
            default -> Optional.empty();
        };
    }

    private static boolean isTimeLimit(FieldDescriptor field) {
        return field.getContainingType().equals(JobSpec.getDescriptor())
                && field.getNumber() == JobSpec.TIME_LIMIT_MILLIS_FIELD_NUMBER;
    }

    private static boolean flag(Tokens tokens, String path) {
        return switch (tokens.text().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw tokens.at(path + ": " + shown(tokens) + " (expected: true or false)");
        };
    }

    private static Object named(Tokens tokens, String path, FieldDescriptor field) {
        Optional<?> value = tokens.token() == JsonToken.VALUE_STRING
                ? EnumNames.find(field.getEnumType(), tokens.text())
                : Optional.empty();
        if (value.isEmpty()) {
            throw tokens.at(path + ": " + shown(tokens) + " (expected: one of "
                    + String.join(", ", EnumNames.known(field.getEnumType())) + ")");
        }
        return value.get();
    }

    /** The current token for an error message. */
    static String shown(Tokens tokens) {
        return switch (tokens.token()) {
            case START_OBJECT -> "keys and values";
            case START_ARRAY -> "a list";
            case VALUE_NULL -> "nothing";
            case VALUE_STRING -> {
                String message = Names.message("", tokens.text(), "");
                yield message.substring(2, message.length() - " (expected: )".length());
            }
            default -> tokens.text();
        };
    }
}
