package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.nokv.server.cli.CommandModel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Programs and scripts that were written for a release still compile and start: no signature or option is gone, and no implementation lacks a method. */
class ReleasedApiTest {
    @Test
    void theRecordedSignaturesRemain() {
        List<String> breaks = new ArrayList<>();
        Set<String> current = new HashSet<>(ApiSurface.schema());
        Set<String> recorded = new TreeSet<>();
        for (Release release : Release.all()) {
            Set<String> added = new TreeSet<>(ApiRecorder.read(release));
            recorded.addAll(added);
            for (String owner : added.stream().map(ApiRecorder::owner).collect(Collectors.toSet())) {
                Set<String> lines = owner.startsWith(ApiSurface.SCHEMA) ? Set.of() : linesOf(owner);
                current.addAll(lines);
                // An implementation that is as old as the type defines only the abstract methods of that release.
                if (added.contains(owner + ApiSurface.EXTENSIBLE)) {
                    lines.stream().filter(line -> line.endsWith(ApiSurface.ABSTRACT) && !recorded.contains(line))
                            .forEach(line -> breaks.add("added " + line));
                }
            }
        }
        Set<String> callable = current.stream().map(ReleasedApiTest::withoutAbstract).collect(Collectors.toSet());
        recorded.stream().map(ReleasedApiTest::withoutAbstract).distinct().filter(line -> !callable.contains(line))
                .forEach(line -> breaks.add("removed " + line));
        assertEquals("", String.join("\n", breaks), "keep each signature, and give a new interface method a default");
    }

    @Test
    void theRecordedCommandsKeepTheirOptions() {
        Map<String, CommandSpec> commands = CommandModel.commands();
        for (Release release : Release.all()) {
            for (String line : Release.lines(release.record(ReleaseRecorderTest.COMMANDS))) {
                List<String> words = List.of(line.split(" (?=-)", -1));
                CommandSpec command = commands.get(words.getFirst());
                assertNotNull(command, line);
                assertEquals(List.of(),
                        words.stream().skip(1).filter(option -> !command.optionsMap().containsKey(option))
                                .toList(),
                        line);
            }
        }
    }

    private static Set<String> linesOf(String className) {
        try {
            return ApiSurface.of(className);
        } catch (ClassNotFoundException e) {
            return Set.of();
        }
    }

    private static String withoutAbstract(String line) {
        return line.replaceFirst(ApiSurface.ABSTRACT + "$", "");
    }
}
