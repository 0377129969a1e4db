package ledger;

/** The result of a command. The database and the snapshots contain these names. */
enum Outcome {
  DONE,
  /** For a known command whose values are wrong in every version; never for an unknown command. */
  INVALID,
  UNKNOWN_ACCOUNT,
  INSUFFICIENT_FUNDS,
  /** The balance of the payee would exceed {@link Long#MAX_VALUE}. */
  BALANCE_TOO_HIGH,
  /** A different request has already used the name of the account or the id of the transfer. */
  ALREADY_USED
}
