package io.nokv.fsmeta.api;

import io.nokv.base.codec.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The name of an extended attribute, as {@code user.label}: 1 to 255 bytes without NUL. Prefixes mean nothing here; who mounts a file system
 * knows what {@code user.}, {@code trusted.} and {@code security.} ask for. Ordered by unsigned bytes. Immutable.
 */
public final class XattrName implements Comparable<XattrName> {
    public static final int MAX_BYTES = 255;

    private final byte[] bytes;

    private XattrName(byte[] bytes) {
        this.bytes = bytes;
    }

    /** NAME_TOO_LONG or INVALID_NAME when the bytes cannot be a name. Copies. */
    public static XattrName of(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new NamespaceException(Reason.NAME_TOO_LONG,
                    "extended attribute name of " + bytes.length + " bytes exceeds the limit of " + MAX_BYTES
                            + " bytes: " + Bytes.show(Arrays.copyOf(bytes, 32)) + "...");
        }
        if (bytes.length == 0) {
            throw new NamespaceException(Reason.INVALID_NAME, "an extended attribute name must not be empty");
        }
        for (byte b : bytes) {
            if (b == 0) {
                throw new NamespaceException(Reason.INVALID_NAME,
                        "an extended attribute name must not contain NUL: " + Bytes.show(bytes));
            }
        }
        return new XattrName(bytes.clone());
    }

    /** The UTF-8 form of {@code text}. */
    public static XattrName of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    /** As {@link FileName#escaped}. */
    public String escaped() {
        return NameEscapes.escape(bytes);
    }

    /** The name that {@link #escaped} shows as {@code text}. */
    public static XattrName ofEscaped(String text) {
        return of(NameEscapes.unescape(text));
    }

    /** Returns whether the attribute holds a POSIX ACL. */
    public boolean isAcl() {
        return escaped().equals("system.posix_acl_access") || escaped().equals("system.posix_acl_default");
    }

    @Override
    public int compareTo(XattrName other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof XattrName that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return escaped();
    }
}
