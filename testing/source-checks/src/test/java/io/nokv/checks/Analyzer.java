package io.nokv.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A compiler with Error Prone's default checks and, for main sources, NullAway. It generates no classes. Not thread-safe. */
final class Analyzer implements AutoCloseable {
    /** Its methods return a type variable with a nullable bound, which NullAway takes for one that is never null. */
    private static final String NULLABLE_VISITOR = "org.apache.calcite.sql.util.SqlBasicVisitor";

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    /** Shared by all runs, because it caches the index of each jar. */
    private final StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, UTF_8);
    /** A private copy of Error Prone. Its static caches hold the symbols of one compilation, so concurrent ones would evict each other's. */
    private final URLClassLoader plugins;
    private final Set<String> exemptClasses;

    /** @param exemptClasses classes without nullness annotations, whose signatures NullAway does not trust */
    Analyzer(Set<String> exemptClasses) throws IOException {
        this.exemptClasses = exemptClasses;
        List<URL> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        this.plugins = new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private JavaFileManager managerWithPlugins() {
        return new ForwardingJavaFileManager<>(manager) {
            @Override
            public ClassLoader getClassLoader(Location location) {
                // The compiler closes this loader after the run, and leaves its parent open.
                return new URLClassLoader(new URL[0], plugins);
            }
        };
    }

    /** Returns the warnings and errors in {@code files}. */
    List<String> findings(List<Path> files, String classPath, boolean test) throws IOException {
        String plugin = "-Xplugin:ErrorProne -Xep:NullAway:" + (test ? "OFF" : "WARN")
                + " -XepOpt:NullAway:AnnotatedPackages=io.nokv -XepOpt:NullAway:UnannotatedSubPackages=io.nokv.proto"
                + " -XepOpt:NullAway:UnannotatedClasses=" + NULLABLE_VISITOR + "," + String.join(",", exemptClasses);
        List<String> options = List.of(plugin, "-XDcompilePolicy=simple", "--should-stop=ifError=FLOW",
                "-XDaddTypeAnnotationsToSymbol=true", "--add-exports=java.base/jdk.internal.vm=ALL-UNNAMED",
                "-proc:none", "-implicit:none", "-processorpath", System.getProperty("java.class.path"), "-cp",
                classPath);
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        JavacTask task = (JavacTask) compiler.getTask(null, managerWithPlugins(), diagnostics, options, null,
                manager.getJavaFileObjectsFromPaths(files));
        task.analyze();
        return diagnostics.getDiagnostics().stream().filter(each -> each.getKind() != Diagnostic.Kind.NOTE)
                .map(Object::toString).toList();
    }

    @Override
    public void close() throws IOException {
        try (plugins) {
            manager.close();
        }
    }
}
