package io.nokv.testing.runner;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The selected tests of one class.
 *
 * @param methods the methods that the user named, or none for all that the suite has
 * @param tags the tags of all selected tests
 * @param tests the number of selected methods
 * @param round counts the repetitions of the class, from 1
 */
record Job(TestModule module, String className, Set<String> methods, Set<String> tags, int tests, int round) {
    Job(TestModule module, String className, Set<String> methods, Set<String> tags, int tests) {
        this(module, className, methods, tags, tests, 1);
    }

    Job inRound(int number) {
        return new Job(module, className, methods, tags, tests, number);
    }

    /** Returns the name of the job's log and report. */
    String fileName() {
        return round == 1 ? className : className + "-" + round;
    }

    /** Returns whether the class has slow tests or larger sizes. */
    boolean hasLongForm() {
        Path source = module.directory().resolve("src/test/java/" + className.replace('.', '/') + ".java");
        try {
            return tags.contains(Tier.SLOW) || (Files.exists(source)
                    && Pattern.compile("Tier\\.(size|soak|requireAll)").matcher(Files.readString(source)).find());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hasPriority() {
        return tags.contains(Tier.PRIORITY);
    }

    /** Returns whether a JVM that was started for this job can also run another one. */
    boolean sharesWorkerWith(Job other) {
        return module.equals(other.module) && hasPriority() == other.hasPriority();
    }

    String simpleName() {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}
