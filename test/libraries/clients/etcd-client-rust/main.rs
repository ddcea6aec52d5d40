//! The library's stream ends with its connection, so a loop watches again from the next revision.

use etcd_client::{Client, ConnectOptions, Error, EventType, GetOptions, WatchOptions};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

const RETRY: Duration = Duration::from_millis(500);
const TIMEOUT: Duration = Duration::from_secs(3);
const PING_EVERY: Duration = Duration::from_secs(10);

fn now_ms() -> u128 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis()
}

async fn watch_once(watcher: usize, prefix: &str, endpoints: &[&str], next_revision: &mut i64) -> Result<(), Error> {
    let is_hardened = std::env::var_os("HARDENED").is_some();
    let settings = ConnectOptions::new().with_keep_alive(PING_EVERY, TIMEOUT).with_timeout(TIMEOUT).with_require_leader(true);
    let mut client = Client::connect(endpoints, is_hardened.then_some(settings)).await?;
    if is_hardened && *next_revision == 0 {
        let state = client.get(prefix, Some(GetOptions::new().with_prefix())).await?;
        let revision = state.header().map_or(0, |header| header.revision());
        println!("{watcher} {} list {revision}", now_ms());
        *next_revision = revision + 1;
    }
    let options = WatchOptions::new().with_prefix().with_start_revision(*next_revision);
    let mut stream = client.watch(prefix, Some(options)).await?;
    while let Some(response) = stream.message().await? {
        if is_hardened && response.canceled() {
            *next_revision = 0;
            break;
        }
        for event in response.events() {
            let Some(kv) = event.kv() else { continue };
            *next_revision = kv.mod_revision() + 1;
            let kind = if event.event_type() == EventType::Delete { "delete" } else { "put" };
            let now = now_ms();
            println!("{watcher} {now} {kind} {} {}", kv.mod_revision(), kv.key_str()?);
        }
    }
    Ok(())
}

async fn follow(watcher: usize, argument: String) {
    let (prefix, endpoints) = argument.split_once('=').expect("PREFIX=ENDPOINTS");
    let endpoints: Vec<&str> = endpoints.split(',').collect();
    let mut next_revision = 0;
    loop {
        if let Err(error) = watch_once(watcher, prefix, &endpoints, &mut next_revision).await {
            eprintln!("{watcher} {error}");
        }
        tokio::time::sleep(RETRY).await;
    }
}

fn main() -> std::io::Result<()> {
    let runtime = tokio::runtime::Runtime::new()?;
    for (watcher, argument) in std::env::args().skip(1).enumerate() {
        runtime.spawn(follow(watcher, argument));
    }
    std::io::copy(&mut std::io::stdin(), &mut std::io::sink())?;
    std::process::exit(0)
}
