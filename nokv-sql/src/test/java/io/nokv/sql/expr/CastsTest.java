package io.nokv.sql.expr;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.TestSeed;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CastsTest {
    @Test
    void decimalsAreRoundedAsJavaRoundsThem() {
        TestSeed.check(CastsTest.class, random -> {
            for (int i = 0; i < 20_000; i++) {
                StringBuilder text = new StringBuilder(random.ints(random.nextInt(1, 20), 0, 10)
                        .mapToObj(Integer::toString).collect(Collectors.joining()));
                if (random.nextInt(4) > 0) {
                    text.insert(random.nextInt(text.length() + 1), '.');
                }
                assertEquals(Double.valueOf(text.toString()), Casts.parseDouble(text.toString()), text::toString);
            }
        });
    }
}
