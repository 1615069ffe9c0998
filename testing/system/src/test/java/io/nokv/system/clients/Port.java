package io.nokv.system.clients;

import io.nokv.server.testing.LocalServer;
import java.util.random.RandomGenerator;

/** The SQL ports of a server, each with its usual driver. */
public enum Port {
    JDBC, POSTGRES;

    public static Port draw(RandomGenerator random) {
        return random.nextBoolean() ? JDBC : POSTGRES;
    }

    String url(LocalServer server) {
        return this == JDBC
                ? "jdbc:nokv://" + server.jdbcAddress() + "/default"
                : "jdbc:postgresql://" + server.postgresAddress() + "/default?sslmode=disable&connectTimeout=0";
    }
}
