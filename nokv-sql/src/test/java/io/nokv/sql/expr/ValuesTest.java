package io.nokv.sql.expr;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ValuesTest {
    @Test
    void aLongTextWeighsTwoBytesPerCharacterOnlyIfOneIsOutsideLatin1() {
        long empty = Values.weight("");
        assertEquals(empty + 1_000, Values.weight("x".repeat(999) + "ÿ"));
        assertEquals(empty + 2_000, Values.weight("x".repeat(999) + "Ā"));
        assertEquals(empty + 1_000, Values.weight(("x".repeat(1_000) + "€").substring(0, 1_000)));
    }
}
