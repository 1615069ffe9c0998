package io.nokv.base.format;

/** The numbers of the storage formats. {@link FormatFeature} lists what each one adds. */
public final class StorageFormat {
    /** The format of new databases, and of those whose upgrade the operator has finalized. */
    public static final int NEWEST = 10;
    /** The oldest format in which this release runs: that of the previous release. Earlier data is migrated to it. */
    public static final int OLDEST = 9;

    private StorageFormat() {}

    /** Returns the first release with a format, such as {@code 0.7.0}. */
    public static String releaseOf(int format) {
        return "0." + format + ".0";
    }
}
