package io.nokv.fsmeta.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/**
 * The options with which a scan of a file tree leaves entries out. The server stores them with the source, and does not interpret the patterns.
 *
 * @param oneFileSystem whether the scan does not enter other file systems
 */
public record ScanExclusions(List<Rule> rules, boolean oneFileSystem) {
    public static final ScanExclusions NONE = new ScanExclusions(List.of(), false);
    /** The limit on {@link #bytes}. */
    public static final int MAX_BYTES = 256 << 10;
    private static final int RULE_OVERHEAD_BYTES = 4;

    /**
     * An excluded directory or a pattern.
     *
     * @param path escaped and relative to the source. The rule matches only at or below this path
     * @param pattern the value of {@code --exclude-pattern}; empty if the rule excludes the directory at {@code path}
     */
    public record Rule(String path, String pattern) {}

    public ScanExclusions {
        rules = List.copyOf(rules);
    }

    /** Returns the approximate stored size of the rules. */
    public long bytes() {
        return rules.stream().mapToLong(rule -> (rule.path + rule.pattern).getBytes(UTF_8).length)
                .map(length -> length + RULE_OVERHEAD_BYTES).sum();
    }

    /** Returns the rules that can match a subdirectory, its ancestors or its entries. The other rules may name paths that its user cannot see. */
    public ScanExclusions affecting(String subdirectory) {
        return new ScanExclusions(rules.stream().filter(rule -> rule.path.isEmpty()
                || (subdirectory + "/").startsWith(rule.path + "/") || rule.path.startsWith(subdirectory + "/"))
                .toList(), oneFileSystem);
    }
}
