/** A streaming parser that receives its text in chunks. */
export interface ChunkParser {
  push(chunk: string): void
  end(): void
}
