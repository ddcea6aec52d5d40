exec python3 -u "$(dirname "$0")/worker.py"
