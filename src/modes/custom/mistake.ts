/** A wrong use of `splitbrain/protocol`. The message says what to write instead; the stack has the user's line if a handler made the call. */
export class ProtocolMistake extends Error {
  override readonly name = 'ProtocolMistake'
}
