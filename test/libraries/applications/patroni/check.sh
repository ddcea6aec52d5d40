# One server is the primary, and both have every row that was acknowledged.
sql() { psql "host=127.0.0.1,127.0.0.1 port=5431,5432 user=postgres target_session_attrs=$1" -qAtc "$2"; }
sql primary 'create table if not exists checks (id serial); insert into checks default values returning id' >>rows
sleep 1
sql standby 'select id from checks order by id' | diff rows -
