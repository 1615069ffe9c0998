package io.nokv.server.releases;

import io.nokv.server.cli.CommandModel;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Programs and scripts for the previous release still compile and start: no signature or option is gone, and no implementation lacks a method. */
class ReleasedApiTest {
    @Test
    void theRecordedSignaturesRemain() {
        Differences differences = new Differences(AllowedDifferences.Kind.API);
        Set<String> current = new HashSet<>(ApiSurface.schema());
        Set<String> recorded = new TreeSet<>(ApiRecorder.read(Release.previous()));
        for (String owner : recorded.stream().map(ApiRecorder::owner).distinct().toList()) {
            Set<String> lines = owner.startsWith(ApiSurface.SCHEMA) ? Set.of() : linesOf(owner);
            current.addAll(lines);
            if (recorded.contains(owner + ApiSurface.EXTENSIBLE)) {
                lines.stream().filter(line -> line.endsWith(ApiSurface.ABSTRACT) && !recorded.contains(line))
                        .forEach(line -> differences.add(ApiRecorder.FILE, "added " + line, ""));
            }
        }
        Set<String> callable = current.stream().map(ReleasedApiTest::withoutAbstract).collect(Collectors.toSet());
        recorded.stream().map(ReleasedApiTest::withoutAbstract).distinct().filter(line -> !callable.contains(line))
                .forEach(line -> differences.add(ApiRecorder.FILE, "removed " + line, ""));
        differences.assertExact();
    }

    @Test
    void theRecordedCommandsKeepTheirOptions() {
        Differences differences = new Differences(AllowedDifferences.Kind.OPTION);
        Map<String, CommandSpec> commands = CommandModel.commands();
        for (String line : Release.lines(Release.previous().record(ReleaseRecorderTest.COMMANDS))) {
            List<String> words = List.of(line.split(" (?=-)", -1));
            String name = words.getFirst();
            CommandSpec command = commands.get(name);
            if (command == null) {
                differences.add(ReleaseRecorderTest.COMMANDS, name, "");
            } else {
                words.stream().skip(1).filter(option -> !command.optionsMap().containsKey(option))
                        .forEach(option -> differences.add(ReleaseRecorderTest.COMMANDS, name + " " + option, ""));
            }
        }
        differences.assertExact();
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
