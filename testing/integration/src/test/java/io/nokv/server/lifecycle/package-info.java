/** The outcomes of ordinary events for each kind of owned object. Start at {@link io.nokv.server.lifecycle.Outcomes}. */
package io.nokv.server.lifecycle;
