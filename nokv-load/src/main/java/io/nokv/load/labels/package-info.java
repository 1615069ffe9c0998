/**
 * Carries labels across the moves in a source. {@link io.nokv.load.labels.MovedLabels} collects the labelled entries that have left their paths, and
 * finds their new paths in an {@link io.nokv.load.labels.IdentityMap} or by a scan of the stored tree.
 */
package io.nokv.load.labels;
