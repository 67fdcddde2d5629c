// Saves orders in PostgreSQL, and passes all labs of `failovers/postgres`. Each comment names the lab that needs the line below it.
import pg from 'pg'
import { serve } from './serve.mjs'

// 2-cut, 3-hang: both limits are kept by the client, so they also hold when the server does nothing.
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000, query_timeout: 2000 })

// 1-crash, 5-restart: an idle connection emits `error` when its server dies. Without a listener, that ends the process.
pool.on('error', (error) => console.log(`connection lost: ${error.message}`))

// 4-demotion: `pool.query` closes its connection after any error, and so leaves a server that has become read-only.
// 7-lost-reply: with the primary key, a client may send an order again.
const save = (id) => pool.query('INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING', [id])
const list = async () => (await pool.query('SELECT id FROM orders')).rows.map((row) => row.id)

// 8-all-down: if the database is down, this ends the process, so that it never listens without its table.
await pool.query('CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)')
serve({ save, list })
