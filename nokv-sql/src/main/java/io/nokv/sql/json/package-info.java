/** Values of the types {@code json} and {@code jsonb}, and the operations on them. */
package io.nokv.sql.json;
