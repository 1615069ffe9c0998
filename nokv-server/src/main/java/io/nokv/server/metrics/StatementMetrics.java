package io.nokv.server.metrics;

import java.util.Arrays;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/** Counts the SQL statements of clients: how many, how they ended, how long they took. Thread-safe. */
public final class StatementMetrics {
    /** Upper bounds of the buckets, in microseconds. */
    private static final long[] MICROS = {250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000,
            500_000, 1_000_000, 2_500_000, 5_000_000, 10_000_000, 30_000_000, 60_000_000, 300_000_000};

    private final ConcurrentSkipListMap<String, LongAdder> outcomes = new ConcurrentSkipListMap<>();
    private final LongAdder[] buckets = new LongAdder[MICROS.length + 1];
    private final LongAdder nanos = new LongAdder();

    public StatementMetrics() {
        outcomes.put("OK", new LongAdder());
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = new LongAdder();
        }
    }

    /** @param outcome "OK", or the reason of a refusal, of which there are few */
    public void ended(String outcome, long took) {
        LongAdder known = outcomes.get(outcome);
        (known == null ? outcomes.computeIfAbsent(outcome, _ -> new LongAdder()) : known).increment();
        int bucket = 0;
        while (bucket < MICROS.length && took > MICROS[bucket] * 1_000) {
            bucket++;
        }
        buckets[bucket].increment();
        nanos.add(took);
    }

    /** Statements that did not succeed. */
    public long failed() {
        return outcomes.entrySet().stream().filter(outcome -> !outcome.getKey().equals("OK"))
                .mapToLong(outcome -> outcome.getValue().sum()).sum();
    }

    public Durations durations() {
        return new Durations(LongStream.concat(Arrays.stream(MICROS).map(micros -> micros * 1_000),
                LongStream.of(Long.MAX_VALUE)).toArray(), Arrays.stream(buckets).mapToLong(LongAdder::sum).toArray());
    }

    /** @param connections open now */
    public String text(int connections) {
        Exposition out = new Exposition().value(Metric.SQL_CONNECTIONS, connections)
                .metric(Metric.SQL_STATEMENTS_TOTAL);
        outcomes.forEach((outcome, count) -> out.sample(count.sum(), "outcome", outcome));
        out.metric(Metric.SQL_STATEMENT_DURATION_SECONDS);
        long below = 0;
        for (int i = 0; i < MICROS.length; i++) {
            below += buckets[i].sum();
            out.part("_bucket", below, "le", Exposition.number(MICROS[i] / 1e6));
        }
        below += buckets[MICROS.length].sum();
        return out.part("_bucket", below, "le", "+Inf").part("_sum", nanos.sum() / 1e9).part("_count", below)
                .toString();
    }
}
