/** Random schedules of SQL sessions, checked against a model of the documented isolation. Start at {@link io.nokv.server.isolation.Schedules}. */
package io.nokv.server.isolation;
