package io.nokv.sim;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Runs a main class of the test class path in a Java virtual machine of its own and returns what it printed. */
public final class SecondJvm {
    private SecondJvm() {}

    public static String run(Class<?> main, String... arguments) {
        Jvm jvm = Jvm.of(main).with("--add-exports=java.base/jdk.internal.vm=ALL-UNNAMED");
        // These properties determine Tier.size, which must be the same in both JVMs.
        for (String property : List.of("nokv.tier", "nokv.seed", "nokv.seeds")) {
            if (System.getProperty(property) != null) {
                jvm = jvm.with("-D" + property + "=" + System.getProperty(property));
            }
        }
        try {
            return ChildProcess.run(jvm.command(arguments)).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + main.getName(), e);
        }
    }
}
