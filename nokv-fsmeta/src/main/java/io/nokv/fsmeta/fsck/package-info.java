/**
 * The check of a whole namespace at one version: every row against every other that must agree with it, and all counters
 * against a recount. It shares no code with the executor but the record codecs, so that a mistake there does not hide
 * itself here. Start at {@link io.nokv.fsmeta.fsck.Fsck#check}, {@link io.nokv.fsmeta.fsck.Finding} and
 * {@link io.nokv.fsmeta.fsck.FsckReport}.
 *
 * <p>One pass over the rows in key order, in spans. A {@code SpanCheck} reads the rows that its span refers to in batches, and in a cluster runs at the
 * region. {@code MountCheck} adds up the results. Its memory grows with the quotas and with the directories that account for hard links. Reads only.
 */
package io.nokv.fsmeta.fsck;
