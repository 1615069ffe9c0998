/** The enforcement of foreign keys. Start at {@link io.nokv.sql.foreignkey.Enforcer}. */
@NullMarked
package io.nokv.sql.foreignkey;

import org.jspecify.annotations.NullMarked;
