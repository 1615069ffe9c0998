package io.nokv.base.format;

/** The numbers of the storage formats. {@link FormatFeature} lists what each one adds. */
public final class StorageFormat {
    /** The format of new databases, and of those whose upgrade the operator has finalized. */
    public static final int NEWEST = 8;
    /** The format that an earlier database reaches without the operator. */
    public static final int AUTOMATIC = 7;
    /** The oldest format that this release can serve without rewriting rows. */
    public static final int OLDEST_SERVED = 3;

    private StorageFormat() {}

    /** Returns the first release with a format, such as {@code 0.7.0}. */
    public static String releaseOf(int format) {
        return "0." + format + ".0";
    }
}
