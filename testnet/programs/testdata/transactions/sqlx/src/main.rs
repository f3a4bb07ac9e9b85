//! Runs the transaction idioms of sqlx at a URL. See transactions_test.go.
use sqlx::{query, query_scalar, Connection, Error, PgConnection};

const ADD: &str = "INSERT INTO purchase (item) VALUES ($1) RETURNING item";
const PAIR: &str = "INSERT INTO purchase (item) VALUES ($1), ($2) RETURNING item";

async fn run(url: &str) -> Result<(), Error> {
    let mut c = PgConnection::connect(url).await?;
    query(ADD).bind("kept: alone").fetch_one(&mut c).await?;

    let mut tx = c.begin().await?;
    let pair = query_scalar(PAIR).bind("kept: fetch_one").bind("kept: row beyond the first");
    let first: String = pair.fetch_one(&mut *tx).await?;
    println!("{first}");
    query("SELECT item FROM purchase").fetch_optional(&mut *tx).await?;
    let mut nested = tx.begin().await?;
    query(ADD).bind("undone: savepoint").execute(&mut *nested).await?;
    println!("{}", query(ADD).bind(None::<&str>).execute(&mut *nested).await.is_err());
    nested.rollback().await?;
    let mut copy = tx.copy_in_raw("COPY purchase (item) FROM STDIN").await?;
    copy.send("kept: copy\n".as_bytes()).await?;
    println!("{}", copy.finish().await?);
    tx.commit().await?;

    let mut tx = c.begin().await?;
    query(ADD).bind("undone: dropped").fetch_one(&mut *tx).await?;
    drop(tx);
    query(ADD).bind("kept: after a rollback").execute(&mut c).await?;
    c.close().await
}

fn main() -> Result<(), Error> {
    let url = std::env::args().nth(1).expect("usage: idioms URL");
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(run(&url))
}
