/** The rows that describe the database, its mounts and its users. Start at {@link io.nokv.fsmeta.record.settings.MountRecord}. */
package io.nokv.fsmeta.record.settings;
