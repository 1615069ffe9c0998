/** The values of the rows of journals and their consumers. {@link io.nokv.fsmeta.record.JournalKeys} has their keys. */
package io.nokv.fsmeta.record.journal;
