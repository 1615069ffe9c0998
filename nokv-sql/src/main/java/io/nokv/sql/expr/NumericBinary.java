package io.nokv.sql.expr;

import io.netty.buffer.ByteBuf;
import java.math.BigDecimal;
import java.math.BigInteger;

/** The binary form of NUMERIC: digits to the base 10,000. */
final class NumericBinary {
    private static final int BASE_DIGITS = 4;
    private static final int NEGATIVE = 0x4000;
    private static final int NOT_A_NUMBER = 0xC000;
    private static final BigInteger BASE = BigInteger.valueOf(10_000);

    private NumericBinary() {}

    static void write(ByteBuf out, BigDecimal value) {
        int scale = Math.max(0, value.scale());
        // Whole groups behind the point.
        int groupsBehind = (scale + BASE_DIGITS - 1) / BASE_DIGITS;
        BigInteger rest = value.abs().setScale(groupsBehind * BASE_DIGITS).unscaledValue();
        short[] digits = new short[rest.bitLength() / 13 + 1];
        int count = 0;
        int zeros = 0;
        while (rest.signum() != 0) {
            BigInteger[] parts = rest.divideAndRemainder(BASE);
            short digit = parts[1].shortValue();
            if (count == 0 && digit == 0) {
                zeros++;
            } else {
                digits[count++] = digit;
            }
            rest = parts[0];
        }
        out.writeShort(count);
        out.writeShort(count == 0 ? 0 : count + zeros - groupsBehind - 1);
        out.writeShort(value.signum() < 0 ? NEGATIVE : 0);
        out.writeShort(scale);
        for (int i = count - 1; i >= 0; i--) {
            out.writeShort(digits[i]);
        }
    }

    /** 22023 for what is no number. */
    static BigDecimal read(ByteBuf in) {
        int count = in.readUnsignedShort();
        int weight = (short) in.readUnsignedShort();
        int sign = in.readUnsignedShort();
        int scale = in.readUnsignedShort();
        if (sign >= NOT_A_NUMBER) {
            throw new io.nokv.sql.api.SqlFailure("22023", "INVALID_PARAMETER",
                    "NaN and infinite NUMERIC values are not supported", null);
        }
        BigInteger digits = BigInteger.ZERO;
        for (int i = 0; i < count; i++) {
            digits = digits.multiply(BASE).add(BigInteger.valueOf(in.readUnsignedShort()));
        }
        BigDecimal value = new BigDecimal(digits).scaleByPowerOfTen((weight - count + 1) * BASE_DIGITS);
        value = value.setScale(scale, java.math.RoundingMode.DOWN);
        return sign == NEGATIVE ? value.negate() : value;
    }
}
