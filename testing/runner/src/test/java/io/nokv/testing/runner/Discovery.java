package io.nokv.testing.runner;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The selection of tests. The runner and its workers use the same JUnit request, so they agree on the tests of a job. */
final class Discovery {
    private Discovery() {}

    /**
     * Returns the request for the tests of a class that match a tag expression. Named methods are selected whatever their tags.
     *
     * @param selected receives each selected method during the discovery; the resulting plan lacks those of a parameterized class
     */
    static LauncherDiscoveryRequest request(Class<?> type, Set<String> methods, String tags,
            Consumer<TestDescriptor> selected) {
        PostDiscoveryFilter byTags = TagFilter.includeTags(tags);
        PostDiscoveryFilter filter = test -> {
            boolean isSelected = test.getSource().orElse(null) instanceof MethodSource method
                    && (methods.isEmpty() ? byTags.apply(test).included() : methods.contains(method.getMethodName()));
            if (isSelected) {
                selected.accept(test);
            }
            return FilterResult.includedIf(isSelected);
        };
        return LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(type)).filters(filter)
                .build();
    }

    /**
     * Returns a job for each class of the module that has selected tests.
     *
     * @param named the methods by simple class name, or an empty map for every class whose name ends with "Test"
     */
    static List<Job> jobs(TestModule module, Map<String, Set<String>> named, String tags) throws IOException {
        List<URL> classPath = new ArrayList<>();
        for (String entry : module.classPath()) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        List<Job> jobs = new ArrayList<>();
        Launcher launcher = LauncherFactory.create();
        try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new),
                Discovery.class.getClassLoader())) {
            for (String className : module.classNames()) {
                String simpleName = className.substring(className.lastIndexOf('.') + 1);
                if (named.isEmpty() ? !simpleName.endsWith("Test") : !named.containsKey(simpleName)) {
                    continue;
                }
                Set<String> methods = named.getOrDefault(simpleName, Set.of());
                List<TestDescriptor> tests = new ArrayList<>();
                launcher.discover(request(load(className, loader), methods, tags, tests::add));
                Set<String> found = new HashSet<>();
                tests.forEach(test -> test.getTags().forEach(tag -> found.add(tag.getName())));
                if (!tests.isEmpty()) {
                    jobs.add(new Job(module, className, methods, found, tests.size()));
                }
            }
        }
        return jobs;
    }

    static Class<?> load(String className, ClassLoader loader) {
        try {
            return Class.forName(className, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the test class " + className + " is not compiled", e);
        }
    }
}
