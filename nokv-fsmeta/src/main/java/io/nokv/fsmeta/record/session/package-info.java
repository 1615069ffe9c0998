/** The rows of work in flight: sessions, open files, locks, requests and jobs. Start at {@link io.nokv.fsmeta.record.session.SessionRecord}. */
package io.nokv.fsmeta.record.session;
