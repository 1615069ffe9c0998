package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The planner treats equal constants as equal, however they are written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EqualConstantsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @BeforeAll
    void plant() {
        SqlScriptTest.plantTree(sql.fs);
    }

    @AfterAll
    void close() {
        sql.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            size; 7|7::int2|7::int8|7.00|'7'|3.0 + 4
            size::int4; 7|7::int8|7.0
            nullif(size, 0); 7|7::int2|7.0
            size::numeric; 7|7::int8|7.0|7.00
            size / 2.0; 3.5|3.50|3.5::numeric(9, 3)
            size::float8; 7|7e0|7::float8|7.0
            name; 'top'|'top'::varchar|'top'::varchar(9)|'top'::text
            make_time(size::int4, 0, 0); '07:00'|TIME '07:00:00'|TIME '07:00:00.000'
            """)
    void theFirstMatchingBranchWins(String value, String constants) {
        List<String> wrong = new ArrayList<>();
        List<String> forms = List.of(constants.split("\\|", -1));
        for (String first : forms) {
            for (String second : forms) {
                String choice = "CASE v WHEN " + first + " THEN false WHEN " + second + " THEN true END, CASE WHEN v = "
                        + first + " THEN 0 ELSE CASE WHEN v = " + second + " THEN 1 END END = 1";
                String query = "SELECT " + choice + " FROM (SELECT " + value
                        + " AS v FROM entries WHERE name = 'top') t";
                try (SqlResult result = sql.session.execute(sql.session.prepare(query), List.of(), 1, 0, 0)) {
                    if (!List.of(false, false).equals(Arrays.asList(result.next()))) {
                        wrong.add(choice);
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
    }
}
