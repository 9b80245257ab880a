package io.surestate.command.input;

import io.surestate.api.Names;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Is the value of an option that takes true or false. As a Boolean, an empty value would count as false. */
public enum Truth {
    TRUE,
    FALSE;

    /** Reads the value, in any case. */
    public static final class Converter implements ITypeConverter<Truth> {
        @Override
        public Truth convert(String text) {
            if (!text.matches("(?i)true|false")) {
                throw new TypeConversionException(Names.shown(text) + " (expected: true or false)");
            }
            return Boolean.parseBoolean(text) ? TRUE : FALSE;
        }
    }
}
