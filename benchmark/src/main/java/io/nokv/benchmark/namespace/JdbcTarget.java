package io.nokv.benchmark.namespace;

import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;

/** Our database over JDBC. */
final class JdbcTarget implements Target {
    private final String name;
    private final String url;
    private final String mount;
    private final Driver driver;

    /** @param url of a database where {@code mount} is registered */
    JdbcTarget(String name, String url, String mount, Driver driver) {
        this.name = name;
        this.url = url;
        this.mount = mount;
        this.driver = driver;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Session open() {
        try {
            return new JdbcSession(driver.connect(url, new Properties()), mount);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {}
}
