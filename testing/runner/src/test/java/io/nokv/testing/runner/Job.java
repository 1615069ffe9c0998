package io.nokv.testing.runner;

import java.util.Set;

/**
 * The selected tests of one class.
 *
 * @param methods the methods that the user named, or none for all that the suite has
 * @param tags the tags of all selected tests
 * @param tests the number of selected methods
 */
record Job(TestModule module, String className, Set<String> methods, Set<String> tags, int tests) {
    String simpleName() {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}
