package io.nokv.server.cli.support;

import io.nokv.server.config.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a duration such as {@code 30s} or {@code 5min} to milliseconds. */
public final class Millis implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        Long millis;
        try {
            millis = Units.millis(text);
        } catch (ArithmeticException e) {
            millis = null;
        }
        if (millis == null) {
            throw new TypeConversionException(
                    "'" + text + "' is not a valid duration; use a value such as 30s, 5min or 1h");
        }
        return millis;
    }
}
