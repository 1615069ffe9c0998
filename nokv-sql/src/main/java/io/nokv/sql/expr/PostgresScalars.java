package io.nokv.sql.expr;

import java.util.function.BiConsumer;

/** The functions that describe the server. */
public final class PostgresScalars {
    /** What version() says behind the name. */
    public static final String VERSION = version();

    private PostgresScalars() {}

    static void all(BiConsumer<String, ScalarFunctions.Maker> into) {

        CatalogScalars.all(into);
    }

    private static String version() {
        String version = PostgresScalars.class.getPackage().getImplementationVersion();
        return version == null ? "(source tree)" : version;
    }
}
