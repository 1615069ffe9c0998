/**
 * The settings of a session. {@link io.nokv.sql.setting.SettingRegistry} declares each one with its default and its rule, so a new setting needs
 * one line there. {@link io.nokv.sql.setting.Settings} is an immutable snapshot of a session's values. A running statement reads a value with
 * {@code Execution.setting}.
 */
package io.nokv.sql.setting;
