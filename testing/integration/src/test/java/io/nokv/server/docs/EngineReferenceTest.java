package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code docs/internals/engine.md} against the engine's statistics and options. */
class EngineReferenceTest {
    private final Page page = Page.of("docs/internals/engine.md");

    @Test
    void statisticsAreAllExplained() {
        List<String> explained = page.table("Field", "Content").stream()
                .flatMap(row -> Page.code(row.getFirst()).stream()).filter(name -> !name.contains(".")).sorted()
                .toList();
        assertEquals(Arrays.stream(EngineStats.class.getRecordComponents()).map(RecordComponent::getName).sorted()
                .toList(), explained);
    }

    @Test
    void optionsHaveTheDefaultsOfThePage() throws ReflectiveOperationException {
        Defaults.check(page.table("Option", "Default", "Meaning", "Advice"), EngineOptions.defaults());
    }
}
