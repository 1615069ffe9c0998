/** The facts that imports, loads and followers record: their sources, and the custom attributes of removed entries. Start at {@link io.nokv.fsmeta.exec.scan.RecordedScans}. */
package io.nokv.fsmeta.exec.scan;
