package io.nokv.server.metrics;

import java.math.BigDecimal;

/** Builds text in the format of Prometheus. Not thread-safe. */
public final class Exposition {
    private final StringBuilder out = new StringBuilder(2_048);
    private String name;

    /** The samples that follow are of this one. */
    public Exposition metric(String metric, String type, String help) {
        name = metric;
        out.append("# HELP ").append(metric).append(' ').append(help).append('\n').append("# TYPE ").append(metric)
                .append(' ').append(type).append('\n');
        return this;
    }

    /** Starts the samples of a declared metric. */
    public Exposition metric(Metric metric) {
        return metric(metric.exportedName(), metric.type(), metric.help());
    }

    /** Adds a metric that has one sample and no labels. */
    Exposition value(Metric metric, double value) {
        return metric(metric).sample(value);
    }

    /** @param labels names and values in turn */
    public Exposition sample(double value, String... labels) {
        return part("", value, labels);
    }

    /** One with a suffix, as histograms and summaries have. */
    public Exposition part(String suffix, double value, String... labels) {
        out.append(name).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            out.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"")
                    .append(labels[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
                    .append('"');
        }
        out.append(labels.length == 0 ? " " : "} ").append(number(value)).append('\n');
        return this;
    }

    /** Without an exponent, and a whole number as one. */
    static String number(double value) {
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) && Math.abs(value) < 1e18
                ? Long.toString((long) value)
                : BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
