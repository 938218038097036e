@echo off
echo bookstore: this script needs Linux. Run the shop with Compose (docs/deploy/compose.md): 1>&2
echo   docker compose --file deploy/compose.yaml up --detach 1>&2
echo Or run 'wsl --install', and clone the project in WSL. 1>&2
exit /b 1
