package io.nokv.sql.parse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.pgcatalog.CatalogFunctions;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Effect;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The effects that functions declare. */
class FunctionEffectsTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            []; abs current_setting version format_type inet_client_addr pg_typeof pg_size_pretty pg_size_bytes
            [VOLATILE]; random gen_random_uuid clock_timestamp array_sample array_shuffle
            [PRIVILEGED_READ]; path_of inode_of nokv_content_of version_of snapshot_expiry pg_get_keywords
            [VOLATILE, PRIVILEGED_READ]; currval pg_sleep
            [CHANGE]; compare_source drop_source resume_grants wait_for_source snapshot_subtree
            [VOLATILE, CHANGE]; pg_cancel_backend pg_terminate_backend
            [VOLATILE, CHANGE, POSTGRES_PLACEMENT]; nextval setseed set_config pg_try_advisory_lock
            [VOLATILE, CHANGE, POSTGRES_PLACEMENT, SEQUENCE_ASSIGNMENT]; setval
            """)
    void functionsHaveTheirEffects(String effects, String names) {
        for (String name : names.split(" ", -1)) {
            assertEquals(effects,
                    Stream.of(Effect.values()).filter(effect -> FunctionEffects.has(name, effect)).toList().toString(),
                    name);
        }
    }

    @Test
    void catalogFunctionsArePrivileged() {
        assertEquals(List.of("PG_SIZE_BYTES", "PG_SIZE_PRETTY", "PG_TYPEOF"),
                CatalogFunctions.withBuiltins(Dialect.POSTGRESQL).names().stream().map(name -> name.split(" ", 2)[0])
                        .filter(name -> name
                                .matches("(PG_|HAS_|TO_REG|NOKV_(CONTENT|INODE|MOUNT|PATH|VERSION)).*|.*_DESCRIPTION"))
                        .filter(name -> !FunctionEffects.has(name, Effect.PRIVILEGED_READ)
                                && !FunctionEffects.has(name, Effect.CHANGE))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            true; CASE WHEN pg_catalog.random() < 1 THEN 1 END
            true; (SELECT nextval('s'))::text
            false; upper('random()')
            """)
    void onlyACallMakesAnExpressionVolatile(boolean expected, String expression) {
        assertEquals(expected, FunctionEffects.isVolatile(StatementParser.expression(expression)));
    }
}
