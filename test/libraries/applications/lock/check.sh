# The work goes on, and two jobs have never taken turns.
before=$(wc -l <work)
sleep 3
[ "$(wc -l <work)" -gt "$before" ]
if tr -d '\n' <work | grep -q 1212; then echo "two jobs ran at the same time"; exit 1; fi
