/** The rows that count space: quotas, their counters, and the totals of subtrees. Start at {@link io.nokv.fsmeta.record.usage.UsageCounter}. */
package io.nokv.fsmeta.record.usage;
