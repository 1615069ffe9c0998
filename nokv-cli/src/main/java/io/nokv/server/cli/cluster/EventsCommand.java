package io.nokv.server.cli.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.cluster.v1.Freshness;
import io.nokv.proto.cluster.v1.RootEvent;
import io.nokv.proto.cluster.v1.RootPageMode;
import io.nokv.proto.cluster.v1.WatchRootEventsRequest;
import io.nokv.proto.cluster.v1.WatchRootEventsResponse;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.transport.Nodes;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nokv cluster events}: a subscriber of the root log, which goes on at the next node when one fails. */
@Command(name = "events", description = {
        "Lists the event history of a cluster.",
        "Events record changes to nodes, regions, leaders, mounts, quotas and snapshots."}, footer = {
                "", "Example: nokv cluster events --follow --addr 10.0.0.1:7300"})
final class EventsCommand extends MemberCommands.OnMembers {
    /** A stream is opened anew after this, so that a node which stands still is left. */
    private static final long STREAM_SECONDS = 20;
    private static final String LINE = "%8s  %-20s  %-10s  %-7s  %s";

    @Option(names = "--after", paramLabel = "REVISION", description = "Starts after this revision. Default: starts at the oldest retained event.")
    private Long after;

    @Option(names = "--follow", description = "Keeps running, and prints new events as they happen.")
    private boolean follow;

    @Option(names = "--json", description = "Prints one JSON object per line for each event.")
    private boolean json;

    private String cluster = "";
    private boolean hasHeading;
    private boolean isInCheckpoint;
    private boolean isBestEffort;
    /** Nodes that were asked in vain since the last response. */
    private int failures;

    EventsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        if (after != null && after < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--after must be an event revision number of 0 or more");
        }
        return withNodes((config, nodes) -> watch(known(config), nodes));
    }

    private int watch(List<String> known, Nodes nodes) {
        for (int turn = 0;; turn++) {
            try {
                watchAt(known.get(turn % known.size()), nodes);
                return ExitCode.OK;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
                    throw new CommandFailure(ExitCode.FAILED, e.getStatus().getDescription());
                }
                if (++failures > known.size()) {
                    throw new CommandFailure(ExitCode.UNAVAILABLE,
                            "cannot reach any of the nodes " + known + ": " + e.getStatus().getDescription());
                }
            }
        }
    }

    private void watchAt(String address, Nodes nodes) {
        WatchRootEventsRequest.Builder request = WatchRootEventsRequest.newBuilder().setOnce(!follow)
                .setClusterId(cluster).setFromOldest(after == null);
        if (after != null) {
            request.setAfterRevision(after);
        }
        isInCheckpoint = false;
        Iterator<WatchRootEventsResponse> pages = nodes.rootEvents(address)
                .withDeadlineAfter(STREAM_SECONDS, TimeUnit.SECONDS).watchRootEvents(request.build());
        while (pages.hasNext() && !terminal.out().checkError()) {
            failures = 0;
            print(pages.next());
        }
    }

    private void print(WatchRootEventsResponse page) {
        if (page.getMode() != RootPageMode.ROOT_PAGE_MODE_ADVANCE && !isInCheckpoint) {
            terminal.err().println("The events after revision " + after
                    + " are no longer retained; showing the latest event of each existing object instead.");
        }
        if (!json && !hasHeading) {
            hasHeading = true;
            terminal.out().println(LINE.formatted("revision", "recorded", "kind", "action", "subject"));
        }
        page.getEventsList().forEach(event -> terminal.out().println(json ? json(event) : line(event)));
        isInCheckpoint = page.getMore();
        if (!page.getMore()) {
            after = page.getRevision();
            cluster = page.getClusterId();
        }
        if (page.getFreshness() != Freshness.FRESHNESS_UNSPECIFIED) {
            boolean told = isBestEffort;
            isBestEffort = page.getFreshness() == Freshness.FRESHNESS_BEST_EFFORT;
            if (isBestEffort && !told) {
                terminal.err().println("No leader is reachable, so there may be events after revision " + after
                        + " that are not shown.");
            }
        }
    }

    private static String line(RootEvent event) {
        String detail = new TreeMap<>(event.getAttributesMap()).entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue()).collect(Collectors.joining(" "));
        // Labels and names of owners are chosen by clients.
        return LINE.formatted(event.getRevision(), Instant.ofEpochSecond(event.getRecordedAtMillis() / 1_000),
                kind(event), action(event), event.getSubject() + "  " + detail).stripTrailing()
                .replaceAll("\\p{Cc}", "?");
    }

    private static String json(RootEvent event) {
        ObjectNode object = JsonNodeFactory.instance.objectNode().put("revision", event.getRevision())
                .put("recorded", Instant.ofEpochMilli(event.getRecordedAtMillis()).toString()).put("kind", kind(event))
                .put("action", action(event)).put("subject", event.getSubject());
        ObjectNode attributes = object.putObject("attributes");
        new TreeMap<>(event.getAttributesMap()).forEach(attributes::put);
        return object.toString();
    }

    private static String kind(RootEvent event) {
        return event.getKind().name().replace("ROOT_KIND_", "");
    }

    private static String action(RootEvent event) {
        return event.getAction().name().replace("ROOT_ACTION_", "");
    }
}
