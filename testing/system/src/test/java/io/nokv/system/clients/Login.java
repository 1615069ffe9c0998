package io.nokv.system.clients;

import io.nokv.server.testing.LocalServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The kinds of users as which random statements run. The server checks each in a different way. */
public enum Login {
    ADMINISTRATOR("SUPERUSER"), GRANTEE(""), WITH_UID("UID 1000 GID 1000");

    public static final String PASSWORD = "secret";

    private final String options;

    Login(String options) {
        this.options = options;
    }

    public static Login draw(RandomGenerator random) {
        return values()[random.nextInt(values().length)];
    }

    /** Creates all of them on a server without users. Each may change the default mount, and create tables. */
    public static void createAll(LocalServer server) throws SQLException {
        for (Login login : values()) {
            try (Connection connection = login == ADMINISTRATOR
                    ? DriverManager.getConnection(Port.JDBC.url(server))
                    : ADMINISTRATOR.connect(server, Port.JDBC); Statement statement = connection.createStatement()) {
                statement.execute("CREATE USER " + login.user() + " " + login.options + " PASSWORD '" + PASSWORD + "'");
                if (login != ADMINISTRATOR) {
                    statement.execute("GRANT ALL ON DIRECTORY '/' TO " + login.user());
                    statement.execute("GRANT CREATE ON SCHEMA public TO " + login.user());
                }
            }
        }
    }

    public String user() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Connection connect(LocalServer server, Port port) throws SQLException {
        return DriverManager.getConnection(port.url(server), user(), PASSWORD);
    }
}
