package io.nokv.server.doctor;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.server.metrics.MountMetrics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.DoublePredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The check of followers, consumers, schedules and replaced directories. It reads the metrics on which the alert rules fire, so that both agree and no login is needed. The messages of a
 * follower name files, so only a superuser gets them.
 */
public final class PipelineCheck {
    private static final String SOURCES = "sources";
    private static final String CONSUMERS = "consumers";
    private static final String SCHEDULES = "schedules";
    private static final String DETACHED = "detached";
    /** The threshold of the alert rules. */
    private static final int MAX_LAG_SECONDS = 900;
    private static final int MAX_MESSAGES = 200;

    /** A condition on a metric whose labels are the mount, and then a directory, a consumer or a kind of object. */
    private record Rule(String check, Pattern samples, DoublePredicate fires, String message, String advice) {
        Rule(String check, String metric, DoublePredicate fires, String message, String advice) {
            this(check, Pattern.compile("(?m)^" + metric + "\\{mount=\"(.*?)\",\\w+=\"(.*)\"} (\\S+)$"), fires, message,
                    advice);
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule(SOURCES, "nokv_source_active", value -> value == 0, "has no active follower",
                    "start nokv import --follow, or call drop_source"),
            new Rule(SOURCES, "nokv_source_problem", value -> value > 0, "has a follower that reports problems",
                    "run SELECT path, problems FROM nokv.sources"),
            new Rule(SOURCES, "nokv_source_lag_seconds", value -> value > MAX_LAG_SECONDS,
                    "is more than 15 minutes behind its source", "check the follower's log and the table sources"),
            new Rule(SCHEDULES, "nokv_snapshot_schedule_paused", value -> value > 0, "has a paused snapshot schedule",
                    "nokv snapshot schedule prints the reason"),
            new Rule(DETACHED, "nokv_replaced_directories", value -> value > 0,
                    "no longer applies, because its directory was removed and created again",
                    "run SELECT * FROM DETACHED(), and set it on the new directory"),
            new Rule(CONSUMERS, "nokv_consumer_expired", value -> value > 0,
                    "has expired, because the journal has deleted changes that it had not finished",
                    "process its directory again, then delete the consumer and create it anew"),
            new Rule(CONSUMERS, "nokv_consumer_directory_gone", value -> value > 0, "follows a directory that is gone",
                    "restore the directory, or create the consumer again with follow_path"),
            new Rule(CONSUMERS, "nokv_consumer_failing", value -> value > 0, "has failed to process its oldest change",
                    "run SELECT name, attempts, last_error FROM nokv.consumers"),
            new Rule(CONSUMERS, "nokv_consumer_set_aside", value -> value > 0, "has set changes aside",
                    "run SELECT consumer, path, last_error FROM nokv.set_aside_changes, then requeue or delete them"),
            new Rule(CONSUMERS, "nokv_consumer_lag_seconds", value -> value > MAX_LAG_SECONDS,
                    "is more than 15 minutes behind", "check that its workers run; the table consumers has its state"));

    private PipelineCheck() {}

    /** Returns the findings in the text of {@code /metrics}. */
    static List<Finding> metrics(String text) {
        return metrics(text, (_, inode) -> inode);
    }

    /** Returns the same findings with the names of mounts and the paths of directories, which the metrics omit. Only for superusers. */
    public static List<Finding> withNames(LocalNamespace namespace) {
        try (NamespaceView view = namespace.view(0)) {
            return metrics(MountMetrics.text(namespace, true), (mount, inode) -> pathOf(view, mount, inode));
        } catch (NamespaceException _) {
            // The other findings say why the database cannot be read.
            return List.of();
        }
    }

    private static String pathOf(NamespaceView view, String mount, String inode) {
        try {
            return NameEscapes.escape(view.pathOf(mount, Long.parseLong(inode)));
        } catch (NamespaceException _) {
            return inode;
        }
    }

    /** Applies the rules. {@code directories} returns the text for a mount's label and an inode number. */
    private static List<Finding> metrics(String text, BinaryOperator<String> directories) {
        List<Finding> found = new ArrayList<>();
        for (Rule rule : RULES) {
            rule.samples.matcher(text).results().filter(sample -> rule.fires.test(Double.parseDouble(sample.group(3))))
                    .forEach(sample -> found.add(Finding.warning(rule.check,
                            subject(rule.check, sample, directories) + " of mount " + sample.group(1) + " "
                                    + rule.message,
                            rule.advice)));
        }
        return found;
    }

    private static String subject(String check, MatchResult sample, BinaryOperator<String> directories) {
        return switch (check) {
            case CONSUMERS -> "consumer " + sample.group(2);
            case DETACHED -> "a " + sample.group(2);
            default -> "directory " + directories.apply(sample.group(1), sample.group(2));
        };
    }

    /** Returns a finding for each open problem of a follower, if the server shows them to this user. */
    static List<Finding> messages(Doctor.Server server) {
        try {
            Doctor.Answer answer = server.get("/console/api/source-problems");
            if (List.of(401, 403, 404).contains(answer.status())) {
                return List.of();
            } else if (answer.status() != 200) {
                throw new IOException(answer.body().strip());
            }
            return List.of(new JsonMapper().readValue(answer.body(), String[].class)).stream()
                    .map(message -> Finding.warning(SOURCES, message, "correct the cause; the follower tries again"))
                    .toList();
        } catch (IOException e) {
            return List.of(Finding.warning(SOURCES, "cannot read the problems of followers: " + e.getMessage(),
                    "correct the other findings, and run this command again"));
        }
    }

    /** Returns the first open problems of all followers, each with its mount and directory. */
    public static List<String> openProblems(LocalNamespace namespace) {
        List<String> messages = new ArrayList<>();
        try (NamespaceView view = namespace.view(0)) {
            for (Mount mount : view.mounts()) {
                for (Source source : mount.state() == Mount.State.ACTIVE
                        ? namespace.sources().list(mount.name(), view.version())
                        : List.<Source>of()) {
                    for (SourceHealth.Problem problem : source.problems()) {
                        if (messages.size() < MAX_MESSAGES) {
                            messages.add(mount.name() + ":"
                                    + NameEscapes.escape(view.pathOf(mount.name(), source.directory())) + ": "
                                    + problem.message());
                        }
                    }
                }
            }
        }
        return messages;
    }
}
