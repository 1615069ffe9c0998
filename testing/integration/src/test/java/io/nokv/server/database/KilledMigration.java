package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import java.sql.SQLException;

/** A trigger that kills the session which first changes the format of a PostgreSQL store. Closing checks that the migration was repeated. */
final class KilledMigration implements AutoCloseable {
    private final PostgresAddress address;
    private final int finalFormat;

    /** @param finalFormat the format that the store must have when this object is closed */
    KilledMigration(PostgresAddress address, int finalFormat) throws SQLException {
        this.finalFormat = finalFormat;
        this.address = address;
        InstalledPostgres.shared().execute(address.database(),
                """
                        CREATE SEQUENCE public.attempts;
                        CREATE FUNCTION public.kill_first() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                          IF nextval('public.attempts') = 1 THEN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END IF;
                          RETURN NEW;
                        END $$;
                        CREATE TRIGGER kill_first AFTER UPDATE OF format ON nokv.store FOR EACH ROW WHEN (NEW.format <= %d)
                        EXECUTE FUNCTION public.kill_first()"""
                        .formatted(StorageFormat.OLDEST));
    }

    private long count(String query) throws SQLException {
        return InstalledPostgres.shared().count(address.database(), query);
    }

    @Override
    public void close() throws SQLException {
        assertEquals(2, count("SELECT nextval('public.attempts') - 1"));
        assertEquals(finalFormat, count("SELECT format FROM nokv.store"));
    }
}
