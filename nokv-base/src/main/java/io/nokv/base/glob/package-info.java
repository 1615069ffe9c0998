/** Shell patterns for SQL, imports and ignore files. Start with {@link io.nokv.base.glob.Glob}. */
package io.nokv.base.glob;
