/** `node:stream/consumers`. */
type Source = AsyncIterable<string | Uint8Array<ArrayBuffer>>

export async function blob(source: Source): Promise<Blob> {
  const chunks = []
  for await (const chunk of source) chunks.push(chunk)
  return new Blob(chunks)
}

export const arrayBuffer = async (source: Source): Promise<ArrayBuffer> => (await blob(source)).arrayBuffer()
export const buffer = async (source: Source): Promise<Buffer> => Buffer.from(await arrayBuffer(source))
export const bytes = async (source: Source): Promise<Uint8Array> => new Uint8Array(await arrayBuffer(source))
export const text = async (source: Source): Promise<string> => (await blob(source)).text()
export const json = async (source: Source): Promise<unknown> => JSON.parse(await text(source))
