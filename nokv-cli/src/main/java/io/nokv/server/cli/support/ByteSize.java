package io.nokv.server.cli.support;

import io.nokv.server.config.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Bytes as people write them: see {@link Units#bytes}. With a sign for those who take negative ones as a word. */
public final class ByteSize implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        boolean negative = text.startsWith("-");
        try {
            Long bytes = Units.bytes(negative ? text.substring(1) : text);
            if (bytes == null) {
                throw wrong(text, "is not a valid size");
            }
            return negative ? -bytes : bytes;
        } catch (ArithmeticException e) {
            throw wrong(text, "is not a whole number of bytes below 8E");
        }
    }

    private static TypeConversionException wrong(String text, String why) {
        return new TypeConversionException("'" + text + "' " + why + "; use a value such as 10737418240, 10G or 500M");
    }
}
