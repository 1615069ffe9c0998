package io.nokv.server.doctor;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.runtime.SharedPostgresTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.ScratchSchema;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.config.StoreSection;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.doctor.Finding.Severity;
import io.nokv.server.log.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The check of a PostgreSQL database: runs the {@link StoreContract} in a {@link ScratchSchema}, with one server and with two active ones. */
final class StoreCheck {
    private static final String CHECK = "store";
    private static final String PLACE = "nokv doctor";
    /** No check starts after this time. */
    private static final Duration MAX_TIME = Duration.ofMinutes(5);
    private static final long CLEANUP_SECONDS = 25;
    private static final long SLOW_COMMIT_NANOS = 20_000_000;
    /** Garbage is collected only on request, and then only open transactions keep old versions. */
    private static final KvOptions OPTIONS = KvOptions.defaults().withRetentionMillis(0)
            .withSafePointIntervalMillis(Duration.ofHours(1).toMillis());

    private final PostgresStore store;
    private final Ports ports;
    private final ScratchSchema scratch;
    private final List<Finding> found = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private String step = "";
    private volatile boolean isStopping;

    private StoreCheck(PostgresStore store, Ports ports) {
        this.store = store;
        this.ports = ports;
        this.scratch = new ScratchSchema(store.address(), store.password(), ports);
    }

    /** Returns the findings. The last one is the verdict. */
    static List<Finding> check(StoreSection section) {
        PostgresStore store;
        try {
            store = PostgresStore.of(section);
        } catch (NokvException e) {
            return List.of(Finding.problem("verdict", "the database was not tested: " + e.getMessage(),
                    "write the password to the first line of that file"));
        }
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            return new StoreCheck(store, new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()))
                    .runUntilSignal(section.active());
        }
    }

    /** Runs the checks. On SIGINT or SIGTERM, the process waits until the current one has ended and the schema is dropped. */
    private List<Finding> runUntilSignal(boolean needsActive) {
        CompletableFuture<Boolean> cleaned = new CompletableFuture<>();
        Thread hook = Thread.ofPlatform().name("nokv-doctor-cleanup").unstarted(() -> {
            isStopping = true;
            var _ = cleaned.completeOnTimeout(false, CLEANUP_SECONDS, TimeUnit.SECONDS).join();
        });
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            found.add(run(needsActive));
            return found;
        } finally {
            cleaned.complete(true);
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException _) {
                // The process is exiting.
            }
        }
    }

    /** Returns the verdict. */
    private Finding run(boolean needsActive) {
        try {
            if (!prepare()) {
                return Finding.problem("verdict", store + " could not be tested", "correct the problem above");
            }
            if (!passes("one server", Severity.PROBLEM, this::checkOneServer)) {
                return Finding.problem("verdict", store + " did not pass", "do not store a namespace there");
            }
            Severity severity = needsActive ? Severity.PROBLEM : Severity.WARNING;
            return passes("two active servers", severity, this::checkActiveServers)
                    ? Finding.ok("verdict", store + " can store a namespace, also with --store-active")
                    : new Finding(severity, "verdict", store + " can store a namespace only without --store-active",
                            "run one server, with standbys");
        } finally {
            cleanUp();
        }
    }

    private boolean prepare() {
        String remedy = "check the URL, the password, and that the database accepts connections from this machine";
        try {
            found.add(Finding.ok(CHECK, scratch.product().replaceFirst("(?s)( on |\n).*", "")));
            if (scratch.setting("transaction_read_only").equals("on")) {
                found.add(Finding.problem(CHECK, "the database is read-only",
                        "connect to the primary, and check the setting default_transaction_read_only"));
                return false;
            }
            warnIfOff("fsync", "a power failure can lose commits, unless the storage makes them durable by itself");
            warnIfOff("autovacuum", "deleted row versions keep their space");
            remedy = "the test needs a schema of its own; grant the user CREATE on the database, or test another database of that server";
            scratch.create();
            return true;
        } catch (NokvException e) {
            found.add(Finding.problem(CHECK, String.valueOf(e.getMessage()), remedy));
            return false;
        }
    }

    private void warnIfOff(String setting, String consequence) {
        if (scratch.setting(setting).equals("off")) {
            found.add(Finding.warning(CHECK, setting + " is off, so " + consequence, "set " + setting + " = on"));
        }
    }

    private boolean passes(String mode, Severity severity, Runnable checks) {
        try {
            checks.run();
            return true;
        } catch (RuntimeException e) {
            found.add(new Finding(severity, CHECK,
                    mode + " failed the check of " + step + ": " + (e instanceof NokvException ? e.getMessage() : e),
                    "see the database's log; if the database was only overloaded, repeat the test"));
            return false;
        }
    }

    private void checkOneServer() {
        begin("creating the tables");
        StoreContract contract;
        PostgresKv kv = openAlone();
        kv.protect(DurableHolds.NONE);
        try (KvTxnRunner runner = new KvTxnRunner(kv)) {
            contract = new StoreContract("one/", runner, runner, kv::collectGarbage);
            runClauses("one server", contract);
            begin("latency");
            long nanos = contract.commitNanos();
            String latency = "a small transaction typically takes " + Amounts.time(nanos);
            found.add(nanos < SLOW_COMMIT_NANOS
                    ? Finding.ok(CHECK, latency)
                    : Finding.warning(CHECK, latency, "run NoKV closer to the database, or give that a faster disk"));
            requireLockedOut();
        }
        begin("a restart");
        try (KvTxnRunner reopened = new KvTxnRunner(openAlone())) {
            contract.verifyRows(reopened);
        }
    }

    private void checkActiveServers() {
        begin("joining");
        SharedPostgresKv first = join();
        try (KvTxnRunner one = new SharedPostgresTxnRunner(first)) {
            SharedPostgresKv second = join();
            try (KvTxnRunner other = new SharedPostgresTxnRunner(second)) {
                // The servers agree on a safe point in two rounds.
                runClauses("two active servers", new StoreContract("two/", one, other,
                        () -> List.of(second, first, second, first).forEach(SharedPostgresKv::collectGarbage)));
                requireLockedOut();
            }
        }
    }

    private void runClauses(String mode, StoreContract contract) {
        for (StoreContract.Clause clause : contract.clauses()) {
            begin(clause.name());
            clause.check().run();
        }
        found.add(Finding.ok(CHECK, mode + " passed the checks of "
                + contract.clauses().stream().map(StoreContract.Clause::name).collect(Collectors.joining(", "))));
    }

    private void requireLockedOut() {
        begin("the lease");
        try {
            openAlone().close();
        } catch (NokvException e) {
            if (e.code() == FailureCode.LOCKED) {
                return;
            }
            throw e;
        }
        StoreContract.require(false, "a standby took the lease of a running server");
    }

    private void begin(String name) {
        step = name;
        if (isStopping) {
            throw new NokvException(FailureCode.CANCELLED, "the test was interrupted");
        }
        if (System.nanoTime() - startNanos > MAX_TIME.toNanos()) {
            throw new NokvException(FailureCode.TIMEOUT, "the test has taken over " + MAX_TIME.toMinutes() + " min");
        }
    }

    /** Opens the store without a row cache, so that every read reaches the database. */
    private PostgresKv openAlone() {
        return PostgresKv.open(scratch.address(), store.password(), 0, PLACE, OPTIONS, ports, _ -> {});
    }

    private SharedPostgresKv join() {
        SharedPostgresKv kv = SharedPostgresKv.open(scratch.address(), store.password(), SharedOptions.of(PLACE, ""),
                OPTIONS, ports, _ -> {});
        kv.protect(DurableHolds.NONE);
        return kv;
    }

    private void cleanUp() {
        try (scratch) {
            if (!step.isEmpty()) {
                scratch.dropAbandoned().forEach(
                        name -> found.add(Finding.ok(CHECK, "dropped the schema " + name + " of a killed test")));
            }
        } catch (NokvException e) {
            found.add(Finding.warning(CHECK, "cannot drop a scratch schema: " + e.getMessage(),
                    "repeat the test, which drops abandoned schemas, or drop the schemas named nokv_doctor_*"));
        }
    }
}
