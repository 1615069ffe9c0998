package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.Closer;
import io.nokv.content.s3.S3Clients;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.load.bucket.BucketMirror;
import io.nokv.load.bucket.ObjectEntries;
import io.nokv.load.bucket.S3Events;
import io.nokv.load.bucket.Webhook;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.LocalMirror;
import io.nokv.load.directory.LocalOrigin;
import io.nokv.load.directory.LocalParents;
import io.nokv.load.directory.TreeImport;
import io.nokv.load.follow.Follower;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.LineEvents;
import io.nokv.load.follow.Mirror;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.NativePath;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.transfer.FollowArguments.Events;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** One run of {@code nokv import --follow}. It ends with a signal, with the end of its input, or when its source is dropped. */
record FollowRun(Terminal terminal, FollowArguments follow, WriteArguments write, LoadOptions writing,
        Namespace namespace, String mount, String path) {
    /** A follower that is killed is replaced after this time. A longer pause of a live one costs only a comparison, because its writes are fenced. */
    private static final long LEASE_MILLIS = 5_000;
    private static final long HANG_MILLIS = 5_000;
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(5);
    /** The file systems whose changes all pass through this machine's kernel. */
    private static final String LOCAL_TYPES = "ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|tmpfs|overlay";

    int ofDirectory(ImportOptions source, String given, String host) {
        if (writing.deletesByDefault()) {
            new TreeImport(namespace, source, write.scratch()).withHost(host).checkExclusions();
        }
        Events events = follow.events(false);
        LocalMirror.Watching watching = events == Events.INOTIFY
                ? LocalMirror.Watching.INOTIFY
                : LocalMirror.Watching.NONE;
        if (events == Events.INOTIFY && !isLocal(given)) {
            notice("inotify does not report the changes that other machines make in " + given
                    + "; only comparisons find them");
        }
        // The address identifies the source at a restart, so it is not resolved.
        String prefix = prefixOf(NativePath.bytes(NativePath.absolute(given)));
        List<String> prefixes = List.of(prefix, prefixOf(source.source()), prefixOf(ImportCommand.realPath(given)));
        String address = ScanOrigin.addressOf(BytePaths.bytes(prefix));
        return run(LocalOrigin.of(source.source(), host, Posix::open).withAddress(address), prefixes,
                new LocalParents(source, Posix::open),
                events, new Hints(),
                context -> new LocalMirror(source, watching, context, write.scratch(),
                        new LocalMirror.Host(ScanOrigin.hostName(), Posix::open, HANG_MILLIS)));
    }

    private static String prefixOf(byte[] directory) {
        return (BytePaths.of(directory) + "/").replaceAll("/(\\.?/)+", "/");
    }

    private static boolean isLocal(String directory) {
        try {
            return Files.getFileStore(Path.of(directory)).type().matches(LOCAL_TYPES);
        } catch (IOException | InvalidPathException _) {
            return false;
        }
    }

    int ofBucket(ObjectEntries objects, ScanOrigin origin, S3Arguments s3) {
        Events events = follow.events(true);
        S3Events messages = new S3Events(objects.source(), new Hints());
        // A wrong address or wrong credentials end the command now. Later failures are retried.
        objects.s3().hasObjects(objects.source());
        try (Closer opened = new Closer()) {
            if (events == Events.WEBHOOK) {
                Webhook webhook = new Webhook(follow.webhookAddress(), follow.secret(), messages);
                opened.register(webhook);
                notice("listening for events on port " + webhook.port());
            } else if (events == Events.SQS) {
                S3Clients clients = S3Clients.open(s3.settings());
                opened.register(clients);
                opened.register(new SqsEvents(follow.url(), clients, messages, this::notice));
            }
            return run(origin, List.of(BytePaths.of(origin.address().getBytes(UTF_8))), TargetDirectory.Parents.NONE,
                    events,
                    messages.hints(),
                    context -> new BucketMirror(objects, context, write.scratch()));
        }
    }

    private int run(ScanOrigin origin, List<String> prefixes, TargetDirectory.Parents parents, Events events,
            Hints hints,
            Function<Mirror.Context, Mirror> mirrors) {
        write.scratch();
        Follower follower = new Follower(namespace,
                TargetDirectory.existing(namespace, mount, NamespacePath.bytes(path), false, parents),
                new Follower.Settings(mount, path, origin.address(), events.name().toLowerCase(Locale.ROOT), name(),
                        follow.compareMillis(events), LEASE_MILLIS, writing),
                mirrors, hints, this::notice).withOrigin(origin);
        if (events == Events.STDIN || events == Events.STDIN0) {
            Thread.ofPlatform().daemon().name("nokv-follow-input").start(
                    new LineEvents(terminal.in(), prefixes, events == Events.STDIN ? '\n' : '\0', hints, this::notice));
        }
        Thread main = Thread.currentThread();
        CountDownLatch ended = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("nokv-shutdown").unstarted(() -> {
            follower.stop();
            try {
                if (!ended.await(STOP_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                    main.interrupt();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }));
        try {
            follower.run();
        } finally {
            ended.countDown();
        }
        return ExitCode.OK;
    }

    /** Containers may share their host name and process id, so the name has a random part. */
    private static String name() {
        return ScanOrigin.hostName() + ":" + ProcessHandle.current().pid() + ":"
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    }

    private void notice(String text) {
        StatusLine.print(terminal, text);
    }
}
