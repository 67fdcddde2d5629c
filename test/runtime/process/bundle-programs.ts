import { build } from 'esbuild'

/** Programs of node processes, as `NAME.mjs` in this folder. */
export async function bundlePrograms(entryPoints: readonly string[], outdir: string): Promise<void> {
  await build({
    entryPoints: [...entryPoints],
    outdir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    // As the product's own bundles: what execa stands on is CommonJS.
    banner: { js: "import{createRequire}from'node:module';const require=createRequire(import.meta.url);" },
    target: 'node20',
  })
}
