/** The rules of a three-way merge over an abstract tree, which drafts and pulls share, and the history that has its base. Read {@link io.nokv.fsmeta.merge.MergePlan} first. */
package io.nokv.fsmeta.merge;
