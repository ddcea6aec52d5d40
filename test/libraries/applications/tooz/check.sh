# The work goes on, and only one worker does it.
before=$(wc -l <work)
sleep 3
[ "$(tail -n "+$((before + 1))" work | sort -u | wc -l)" = 1 ]
