/**
 * A log store and a stable store on SQLite. {@link stores.SqliteStores} passes them to the builder
 * of a server.
 */
@NullMarked
package stores;

import org.jspecify.annotations.NullMarked;
